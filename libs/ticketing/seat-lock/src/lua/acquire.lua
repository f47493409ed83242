-- Locks all seats of an order or none, and claims its idempotency key.
--
-- KEYS  changes, epochs, request, then one for each seat, then the holders whose locks are limited
-- ARGV  fingerprint, orderId, sessionId, token, claim, lockTtl, lease, requestTtl, basketToken or '', limits of
--       the holders, seatSet, role, current prices separated by "|" or '', then the label of each seat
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
--   { 'basket-gone' }              none of the seats is in this basket
--   { 'not-loaded' }               the seats of the event are not loaded
local fingerprint, order, session, token, claim = ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[5]
local lock_ttl, lease, request_ttl = tonumber(ARGV[6]), tonumber(ARGV[7]), ARGV[8]
local basket, limits, seat_set, role = ARGV[9], ARGV[10], ARGV[11], ARGV[12]
local prices = fields(ARGV[13])
local epochs_key, request_key = KEYS[2], KEYS[3]
local labels, seat_keys = {}, {}
for i = 14, #ARGV do
  labels[#labels + 1] = ARGV[i]
end
for i = 1, #labels do
  seat_keys[i] = KEYS[3 + i]
end
local locked_until, lease_until = now + lock_ttl, now + lease

local function lease_left(deadline)
  return is_too_far(deadline, lease) and 0 or deadline - now
end

local function hold(index, epoch, of_order, of_token)
  local value = held(epoch, of_order, session, of_token, claim, locked_until, lease_until, seat_set, prices[index])
  hold_seat(seat_keys[index], value, locked_until)
end

-- Stores the attempt, and any further fields and values.
local function remember(of_order, of_token, epochs, ...)
  redis.call('HSET', request_key, 'fingerprint', fingerprint, 'state', 'open', 'claim', claim, 'token', of_token,
    'lease', whole(lease_until), 'order', of_order, 'epochs', table.concat(epochs, '|'), 'prices',
    table.concat(prices, '|'), ...)
  redis.call('PEXPIRE', request_key, request_ttl)
end

local function attempt(outcome, of_order, of_token, epochs)
  local result = { outcome, of_order, of_token, whole(locked_until), table.concat(prices, '|') }
  for i = 1, #epochs do
    result[#result + 1] = epochs[i]
  end
  return result
end

-- Resumes an attempt whose outcome is unknown or whose request crashed, with the same order and token. Expired locks are
-- renewed, with the same epoch unless another buyer has locked the seat since. Seats that another buyer holds now stay
-- unchanged: the events may have been written, so the database decides who gets them.
local function resume(outcome, of_order, of_token, epochs, values, counters)
  local previous_until = 0
  for i = 1, #labels do
    local value = values[i] and fields(values[i])
    if not value then
      local last = tonumber(counters[i + 1]) or 0
      if last > tonumber(epochs[i]) then
        epochs[i] = whole(next_epoch(last))
        redis.call('HSET', epochs_key, labels[i], epochs[i])
      end
      hold(i, epochs[i], of_order, of_token)
    elseif value[1] == 'H' and value[3] == of_order then
      previous_until = tonumber(value[7])
      hold(i, epochs[i], of_order, of_token)
    end
  end
  remember(of_order, of_token, epochs, 'previousUntil', whole(previous_until))
  if outcome == 'joined' then
    redis.call('HSET', request_key, 'joined', '1')
  end
  return attempt(outcome, of_order, of_token, epochs)
end

-- Joins the parts that complete.lua has stored. Releases up to 0.3.0 have stored the field "response" instead.
local function read_response()
  local parts = {}
  repeat
    local part = redis.call('HGET', request_key, #parts + 1)
    parts[#parts + 1] = part or nil
  until not part
  return table.concat(parts)
end

local request = redis.call('HMGET', request_key, 'fingerprint', 'state', 'claim', 'token', 'lease', 'order', 'epochs',
  'response', 'joined', 'prices', 'declined', 'reason')
local values = redis.call('MGET', unpack(seat_keys))
local counters = redis.call('HMGET', epochs_key, '#ready', unpack(labels))

-- The seats of the buyer's basket are available to this order. A seat that the buyer holds keeps its price.
local is_from_basket = false
for i = 1, #labels do
  local value = values[i] and fields(values[i])
  if value and value[1] == 'B' and value[3] == basket and value[4] == session then
    values[i] = false
    is_from_basket = true
    prices[i] = prices[i] and (value[6] or prices[i])
  elseif value and value[1] == 'H' and value[4] == session then
    prices[i] = prices[i] and (value[10] or prices[i])
  end
end

if request[1] then
  if request[1] ~= fingerprint then
    return { 'mismatch' }
  end
  if request[2] == 'done' then
    return { 'completed', request[8] or read_response() }
  end
  local left = lease_left(tonumber(request[5]))
  if request[2] == 'open' and left > 0 and request[3] ~= claim then
    return { 'in-flight', whole(left) }
  end
  if request[10] and request[10] ~= '' then
    prices = fields(request[10])
  end
  return resume(request[9] and 'joined' or 'resumed', request[6], request[4], fields(request[7]), values, counters)
end

if request[11] == fingerprint then
  return { 'declined', request[12] }
end
if not counters[1] then
  return { 'not-loaded' }
end

-- If the same buyer already holds exactly these seats under another idempotency key, this request joins that attempt.
local first = values[1] and fields(values[1])
local same_hold = first and first[1] == 'H' and first[4] == session and first[9] == seat_set
local taken, held_epochs = { 'taken' }, {}
local ours, sold_to_us = 0, 0
for i = 1, #labels do
  local value = values[i] and fields(values[i])
  if value then
    ours = ours + (value[3] == order and 1 or 0)
    sold_to_us = sold_to_us + (value[3] == order and value[1] == 'S' and 1 or 0)
    taken[#taken + 1] = labels[i]
    taken[#taken + 1] = value[1]
    held_epochs[i] = value[2]
    same_hold = same_hold and value[1] == 'H' and value[3] == first[3]
  else
    same_hold = false
  end
end
if same_hold then
  local left = lease_left(tonumber(first[8]))
  if left > 0 then
    return { 'in-flight', whole(left) }
  end
  if role ~= 'later' or first[3] == order then
    return resume('joined', first[3], first[5], held_epochs, values, counters)
  end
end

-- Some seats belong to this order, but its request is unknown: Redis has lost its data, and the sold seats were restored
-- from the database. The events were written, and the buyer may not have received the response. Seats that are not
-- recorded yet are locked again, unless another buyer holds one of them.
if sold_to_us == #labels then
  remember(order, token, held_epochs)
  return attempt('sold', order, token, held_epochs)
end
if ours > 0 and 1 + 2 * ours == #taken then
  for i = 1, #labels do
    if not held_epochs[i] then
      held_epochs[i] = whole(next_epoch(counters[i + 1]))
      redis.call('HSET', epochs_key, labels[i], held_epochs[i])
    end
  end
  return resume('resumed', order, token, held_epochs, values, counters)
end
if basket ~= '' and role == 'first' and not is_from_basket then
  return { 'basket-gone' }
end
if #taken > 1 then
  return taken
end

local over_limit = add_locks(4 + #labels, limits, labels, token .. '|' .. request_key, order, {})
if over_limit then
  return { 'over-limit', over_limit }
end

local epochs, epochs_by_label = {}, {}
for i = 1, #labels do
  epochs[i] = whole(next_epoch(counters[i + 1]))
  epochs_by_label[2 * i - 1], epochs_by_label[2 * i] = labels[i], epochs[i]
end
redis.call('HSET', epochs_key, unpack(epochs_by_label))
for i = 1, #labels do
  hold(i, epochs[i], order, token)
end
remember(order, token, epochs, unpack(basket ~= '' and { 'basket', basket } or {}))
return attempt('acquired', order, token, epochs)
