-- Locks all seats of an order or none, and claims its idempotency key. The script itself is at the end of the file. Above
-- it are the first order, and then the three kinds of retry.
--
-- KEYS  changes, epochs, request, then one for each seat, then the holders whose locks are limited
-- ARGV  the arguments that are named below, then the label of each seat
--
-- On a cluster, the script runs once for each section of the order. The role is 'first', 'first-without-basket' if a later
-- section has seats of the basket, or 'later'. Only the first section selects the order to join.
--
-- Returns one of
--   { 'acquired' | 'resumed' | 'joined' | 'sold', orderId, token, lockedUntil, prices, epoch of each seat }
--   { 'completed', response }      the request was completed earlier
--   { 'declined', reason }         the payment of the same request was declined earlier
--   { 'in-flight', milliseconds }  another request is processing it
--   { 'mismatch' }                 the idempotency key belongs to another request
--   { 'taken', label, 'H' | 'S' | 'B', ... }
--   { 'over-limit', index }        this holder would have too many seats
--   { 'not-started' }              it is no retry, and may not start an attempt
--   { 'basket-gone' }              none of the seats is in this basket
--   { 'not-loaded' }               the seats of the event are not loaded
local epochs_key, request_key = KEYS[2], KEYS[3]
local fingerprint, order, session, token, claim, lock_ms, lease_ms, request_ttl, basket_token, limits, seat_set, role,
  may_start, current_prices = unpack(ARGV)
local labels = { unpack(ARGV, 15) }
local first_holder_key = 4 + #labels
local seat_keys = { unpack(KEYS, 4, first_holder_key - 1) }
local locked_until, lease_until = now + lock_ms, now + lease_ms

-- These have one entry for each label. A seat of the buyer's basket counts as free, because this order may take it. A seat
-- that the buyer already has keeps its price, and its deadline if that is later: an outage during the payment must not
-- shorten the hold.
local seats, prices, last_epochs = {}, fields(current_prices), redis.call('HMGET', epochs_key, unpack(labels))
local is_from_basket = false
for i, value in ipairs(redis.call('MGET', unpack(seat_keys))) do
  local seat = parse_seat(value)
  local is_in_basket = seat.kind == IN_BASKET and seat.basket == basket_token and seat.session == session
  local is_held = seat.kind == HELD and seat.session == session
  if prices[i] and (is_in_basket or is_held) then
    prices[i] = seat.price or prices[i]
  end
  if is_in_basket or is_held then
    locked_until = math.max(locked_until, seat.locked_until)
  end
  seats[i] = is_in_basket and {} or seat
  is_from_basket = is_from_basket or is_in_basket
end

-- An attempt has an order, a token, and the epoch of each seat.
local function hold(i, attempt)
  hold_seat(seat_keys[i], {
    kind = HELD, epoch = tonumber(attempt.epochs[i]), order = attempt.order, session = session, token = attempt.token,
    claim = claim, locked_until = locked_until, lease_until = lease_until, seat_set = seat_set, price = prices[i],
  })
end

local function give_new_epoch(i, attempt)
  attempt.epochs[i] = whole(next_epoch(last_epochs[i]))
  redis.call('HSET', epochs_key, labels[i], attempt.epochs[i])
end

-- Stores the attempt under the idempotency key, with any further fields and values, and returns the result of the script.
local function grant(outcome, attempt, ...)
  local price_list = table.concat(prices, '|')
  redis.call('HSET', request_key, 'fingerprint', fingerprint, 'state', 'open', 'claim', claim, 'token', attempt.token,
    'lease', whole(lease_until), 'order', attempt.order, 'epochs', table.concat(attempt.epochs, '|'), 'prices', price_list,
    ...)
  redis.call('PEXPIRE', request_key, request_ttl)
  return { outcome, attempt.order, attempt.token, whole(locked_until), price_list, unpack(attempt.epochs) }
end

-- Lets release.lua return the seats to their basket.
local basket_field = basket_token ~= '' and { 'basket', basket_token } or {}

-- The first request of an order.
local function start_attempt()
  if role == 'first' and may_start == '0' then
    return { 'not-started' }
  end
  if role == 'first' and basket_token ~= '' and not is_from_basket then
    return { 'basket-gone' }
  end

  local taken = {}
  for i, seat in ipairs(seats) do
    if seat.kind then
      taken[#taken + 1] = labels[i]
      taken[#taken + 1] = seat.kind
    end
  end
  if #taken > 0 then
    return { 'taken', unpack(taken) }
  end

  local over_limit = add_locks(first_holder_key, limits, labels, token .. '|' .. request_key, order, {})
  if over_limit then
    return { 'over-limit', over_limit }
  end

  local attempt = { order = order, token = token, epochs = {} }
  for i = 1, #seats do
    give_new_epoch(i, attempt)
    hold(i, attempt)
  end
  return grant('acquired', attempt, unpack(basket_field))
end

-- Resumes an attempt whose outcome is unknown or whose request crashed, with the same order and token. Expired locks are
-- renewed, with the same epoch unless another buyer has locked the seat since. Seats that another buyer holds now stay
-- unchanged: the events may have been written, so the database decides who gets them.
local function resume(outcome, attempt)
  local previous_until = 0
  for i, seat in ipairs(seats) do
    if not seat.kind then
      if (tonumber(last_epochs[i]) or 0) > tonumber(attempt.epochs[i]) then
        give_new_epoch(i, attempt)
      end
      hold(i, attempt)
    elseif seat.kind == HELD and seat.order == attempt.order then
      previous_until = seat.locked_until
      hold(i, attempt)
    end
  end
  local joined = outcome == 'joined' and { 'joined', '1', unpack(basket_field) } or {}
  return grant(outcome, attempt, 'previousUntil', whole(previous_until), unpack(joined))
end

-- Returns the refusal for an attempt on which another request still works, or nil.
local function in_flight(leased_until)
  if leased_until > now and not is_too_far(leased_until, lease_ms) then
    return { 'in-flight', whole(leased_until - now) }
  end
end

-- Joins the parts that complete.lua has stored.
local function read_response()
  local parts = {}
  repeat
    local part = redis.call('HGET', request_key, #parts + 1)
    parts[#parts + 1] = part or nil
  until not part
  return table.concat(parts)
end

-- A retry whose idempotency key is stored.
local function repeat_request(request)
  if request.fingerprint ~= fingerprint then
    return { 'mismatch' }
  end
  if request.state == 'done' then
    return { 'completed', read_response() }
  end
  local busy = request.state == 'open' and request.claim ~= claim and in_flight(tonumber(request.lease))
  if busy then
    return busy
  end
  if request.prices and request.prices ~= '' then
    prices = fields(request.prices)
  end
  local attempt = { order = request.order, token = request.token, epochs = fields(request.epochs) }
  return resume(request.joined and 'joined' or 'resumed', attempt)
end

-- A retry with another idempotency key: the buyer already holds exactly these seats. Returns nil for any other request.
local function join_own_attempt()
  local first = seats[1]
  if first.kind ~= HELD or first.session ~= session or first.seat_set ~= seat_set then
    return nil
  end
  local attempt = { order = first.order, token = first.token, epochs = {} }
  for i, seat in ipairs(seats) do
    if seat.kind ~= HELD or seat.order ~= first.order then
      return nil
    end
    attempt.epochs[i] = whole(seat.epoch)
  end
  local may_join = role ~= 'later' or first.order == order
  return in_flight(first.lease_until) or may_join and resume('joined', attempt) or nil
end

-- A retry whose idempotency key is unknown, although seats belong to its order: Redis has lost its data, and the sold seats
-- were restored from the database. The events were written, and the buyer may not have received the response. Seats that are
-- not recorded yet are locked again, unless another buyer holds one of them. Returns nil for any other request.
local function recover_attempt()
  local attempt, own_count, sold_count = { order = order, token = token, epochs = {} }, 0, 0
  for i, seat in ipairs(seats) do
    if seat.order == order then
      attempt.epochs[i] = whole(seat.epoch)
      own_count = own_count + 1
      sold_count = sold_count + (seat.kind == SOLD and 1 or 0)
    elseif seat.kind then
      return nil
    end
  end
  if own_count == 0 then
    return nil
  end
  if sold_count == #seats then
    return grant('sold', attempt)
  end
  for i, seat in ipairs(seats) do
    if not seat.kind then
      give_new_epoch(i, attempt)
    end
  end
  return resume('resumed', attempt)
end

local request = read_hash(request_key,
  { 'fingerprint', 'state', 'claim', 'token', 'lease', 'order', 'epochs', 'joined', 'prices', 'declined', 'reason' })
if request.fingerprint then
  return repeat_request(request)
end
if request.declined == fingerprint then
  return { 'declined', request.reason }
end
if not loaded_version then
  return { 'not-loaded' }
end
return join_own_attempt() or recover_attempt() or start_attempt()
