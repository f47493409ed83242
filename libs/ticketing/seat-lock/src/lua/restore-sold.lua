-- Marks seats as sold that are sold in the database, unless a buyer holds them with a later epoch: the database will
-- reject that order. Skips reservations that have ended since the database was read.
-- KEYS  changes, epochs, then one for each seat
-- ARGV  for each seat: label, epoch, orderId, reservationId
-- Returns the number of changed seats.
local ARGUMENTS_PER_SEAT = 4
local epochs_key = KEYS[2]
local changed = 0
for i = 1, #KEYS - 2 do
  local key = KEYS[2 + i]
  local label, epoch_text, order, reservation = unpack(ARGV, (i - 1) * ARGUMENTS_PER_SEAT + 1, i * ARGUMENTS_PER_SEAT)
  local epoch = tonumber(epoch_text)
  if tonumber(redis.call('HGET', epochs_key, label) or 0) < epoch then
    redis.call('HSET', epochs_key, label, whole(epoch))
  end
  local seat = read_seat(key)
  local is_newer = seat.kind and seat.epoch > epoch
  if seat.reservation ~= reservation and not is_newer and not has_ended(key, order) then
    sell_seat(key, epoch, order, reservation)
    changed = changed + 1
  end
end
return changed
