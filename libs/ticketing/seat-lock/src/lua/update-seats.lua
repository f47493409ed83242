-- Applies decisions of the database to seats, in the given order.
-- KEYS  changes, epochs, then one seat for each decision
-- ARGV  for each decision: its type, epoch and orderId, then the epoch, orderId and reservationId of the seat's owner. Those
--       three are '' if the seat has no owner, and for the type 'freed'.
-- Returns the result of each decision.
local ARGUMENTS_PER_DECISION = 6
local epochs_key = KEYS[2]
local apply = {}

-- Marks a seat as sold after the database has confirmed its reservation, even if its lock has expired.
-- Returns 'done', 'already', or 'superseded' if another buyer has locked the seat since.
function apply.sold(key, seat, last_epoch, epoch, order, owner)
  if seat.reservation == owner.reservation then
    return 'already'
  end
  local is_held_by_order = seat.kind == HELD and seat.order == order
  local newest_epoch = seat.order and seat.epoch or last_epoch
  if newest_epoch > epoch and not is_held_by_order then
    return 'superseded'
  end
  sell_seat(key, epoch, order, owner.reservation)
  if last_epoch < epoch then
    redis.call('HSET', epochs_key, label_of(key), whole(epoch))
  end
  return 'done'
end

-- Frees a seat that this order has bought or holds. Increases the epoch, so that a late "sold" of the same reservation is
-- rejected. Returns 'done', or 'already' if the seat does not belong to this order.
function apply.freed(key, seat, last_epoch, epoch, order)
  mark_ended(key, order)
  if last_epoch <= epoch then
    redis.call('HSET', epochs_key, label_of(key), whole(epoch + 1))
  end
  if seat.order == order then
    free_seat(key)
    return 'done'
  end
  return 'already'
end

-- Corrects a seat whose order the database has rejected: sold to its owner, or free if there is none.
-- Returns 'done', or 'already' if the seat does not belong to the rejected order.
function apply.rejected(key, seat, last_epoch, epoch, order, owner)
  mark_ended(key, order)
  local has_expired = not seat.order and last_epoch <= epoch
  if not has_expired and seat.order ~= order then
    return 'already'
  end
  if owner.epoch and not has_ended(key, owner.order) then
    sell_seat(key, owner.epoch, owner.order, owner.reservation)
  elseif seat.kind ~= IN_BASKET then
    free_seat(key)
  end
  return 'done'
end

local results = {}
for i = 1, #KEYS - 2 do
  local key = KEYS[2 + i]
  local decision, epoch, order, owner_epoch, owner_order, owner_reservation =
    unpack(ARGV, (i - 1) * ARGUMENTS_PER_DECISION + 1, i * ARGUMENTS_PER_DECISION)
  local last_epoch = tonumber(redis.call('HGET', epochs_key, label_of(key)) or 0)
  local owner = { epoch = tonumber(owner_epoch), order = owner_order, reservation = owner_reservation }
  results[i] = apply[decision](key, read_seat(key), last_epoch, tonumber(epoch), order, owner)
end
return results
