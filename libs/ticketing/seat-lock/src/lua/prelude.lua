-- Precedes most scripts. KEYS[1] of a script that changes seats is the stream of changes.
--
-- The value of a seat has the fields of SEAT_FIELDS, separated by "|". A seat without a key is free. The key of a seat that
-- is held or in a basket expires at locked_until.
--
-- epoch        Increases with every lock of the seat, and is also stored in the hash of epochs, which has no TTL.
-- token        Identifies the attempt. Stays the same when the attempt is resumed.
-- claim        Identifies the request that owns the attempt. Changes when another request resumes it, so that the
--              previous one can no longer release the seats.
-- lease_until  Until then, no other request can resume the attempt.
-- seat_set     Number of the seats of the order. On a cluster, their fingerprint, because a script sees only one section.
-- basket       The token of the basket.
-- price        From the time at which the buyer got the seat. Missing if the caller has passed no prices.
--
-- Nothing is published for a basket, so its epoch is 0, and the database can sell its seats as if they were free.
--
-- A buyer has at most one basket per event: a hash with its token, deadline ("until"), remaining extensions and seats
-- (labels separated by "|"). Seats that are being paid for belong to an attempt, and return to the basket if the attempt
-- is released. A payment can last beyond the deadline, so the hash expires an hour after its seats.

-- Format version of the keys, stored in the field "#ready" of the hash of epochs.
local VERSION = 1
local HOUR_MS = 3600000
-- Allows for processes whose durations differ a little.
local CLOCK_MARGIN_MS = 60000
local BUYER_TTL_MS = 30 * 24 * HOUR_MS

local HELD, SOLD, IN_BASKET = 'H', 'S', 'B'
local SEAT_FIELDS = {
  [HELD] = { 'kind', 'epoch', 'order', 'session', 'token', 'claim', 'locked_until', 'lease_until', 'seat_set', 'price' },
  [SOLD] = { 'kind', 'epoch', 'order', 'reservation' },
  [IN_BASKET] = { 'kind', 'epoch', 'basket', 'session', 'locked_until', 'price' },
}
local NUMBER_FIELDS = { epoch = true, locked_until = true, lease_until = true }

local function fields(value)
  local result = {}
  for field in string.gmatch(value, '[^|]+') do
    result[#result + 1] = field
  end
  return result
end

-- Returns a table with the fields of SEAT_FIELDS. That of a free seat is empty.
local function parse_seat(value)
  local seat, values = {}, fields(value or '')
  for i, name in ipairs(SEAT_FIELDS[values[1]] or { 'kind' }) do
    seat[name] = NUMBER_FIELDS[name] and tonumber(values[i]) or values[i]
  end
  return seat
end

local function read_seat(key)
  return parse_seat(redis.call('GET', key))
end

-- Returns these fields of a hash by their names. A missing field is false.
local function read_hash(key, names)
  local hash = {}
  for i, value in ipairs(redis.call('HMGET', key, unpack(names))) do
    hash[names[i]] = value
  end
  return hash
end

local function label_of(seat_key)
  return string.match(seat_key, '^.*:(.*)') or seat_key
end

-- The result may not be among KEYS, but has the same hash tag as the other key.
local function seat_key_of(other_key, label)
  return string.match(other_key, '^.-}:') .. 'seat:' .. label
end

local clock = redis.call('TIME')
local now_us = clock[1] * 1000000 + clock[2]
local now = math.floor(now_us / 1000)

-- Whether a deadline is further away than its duration allows, because it was set while the clock was ahead (T34).
local function is_too_far(deadline, duration)
  return deadline > now + duration + CLOCK_MARGIN_MS
end

-- Formatting a number takes as long as a command, and a script needs the same few numbers again and again.
local texts = {}
local function whole(number)
  texts[number] = texts[number] or string.format('%.0f', number)
  return texts[number]
end

-- At least the current time in microseconds (exact in a double until 2255), so that epochs increase even if Redis loses
-- its data or fails over to a replica that lags.
local function next_epoch(last)
  return math.max((tonumber(last) or 0) + 1, now_us)
end

local function format_seat(seat)
  local values = {}
  for i, name in ipairs(SEAT_FIELDS[seat.kind]) do
    values[i] = NUMBER_FIELDS[name] and whole(seat[name]) or seat[name]
  end
  return table.concat(values, '|')
end

-- Seats that the script has changed: the label, then "h|lockedUntil" (held), "s" (sold) or "." (free). They are appended
-- to the stream of the event as one entry.
local changes = {}

local function record(seat_key, state)
  changes[#changes + 1] = label_of(seat_key)
  changes[#changes + 1] = state
end

-- Scripts change seats only through the following functions, so that no change is missing in the stream.
local function hold_seat(key, seat)
  -- Two commands, because SET has no PXAT before Redis 6.2.
  redis.call('SET', key, format_seat(seat))
  redis.call('PEXPIREAT', key, whole(math.max(now + 1, seat.locked_until)))
  record(key, 'h|' .. whole(seat.locked_until))
end

-- "listed" contains the labels of the seats that the buyer has put into the basket. Other buyers may have some of them now.
local function read_basket(key)
  local stored = read_hash(key, { 'token', 'until', 'extensions', 'seats' })
  local basket =
    { token = stored.token, locked_until = tonumber(stored['until']), extensions = tonumber(stored.extensions), listed = {} }
  for _, label in ipairs(fields(stored.seats or '')) do
    basket.listed[label] = true
  end
  return basket
end

-- Returns the keys and the prices of the seats that the basket holds, by label.
local function held_by_basket(basket_key, basket)
  local keys, prices = {}, {}
  for label in pairs(basket.listed) do
    local key = seat_key_of(basket_key, label)
    local seat = read_seat(key)
    if seat.kind == IN_BASKET and seat.basket == basket.token then
      keys[label], prices[label] = key, seat.price
    end
  end
  return keys, prices
end

-- Saves the deadline, the extensions, and any further fields and values.
local function save_basket(basket_key, basket, ...)
  redis.call('HSET', basket_key, 'until', whole(basket.locked_until), 'extensions', basket.extensions, ...)
  redis.call('PEXPIREAT', basket_key, whole(basket.locked_until + HOUR_MS))
end

local function put_in_basket(key, basket, session, price)
  hold_seat(key, {
    kind = IN_BASKET, epoch = 0, basket = basket.token, session = session, locked_until = basket.locked_until, price = price,
  })
end

local function extend_basket(basket_key, basket, session, locked_until, extensions)
  basket.locked_until, basket.extensions = locked_until, extensions
  local owned, prices = held_by_basket(basket_key, basket)
  for label, key in pairs(owned) do
    put_in_basket(key, basket, session, prices[label])
  end
  save_basket(basket_key, basket)
end

local function sell_seat(key, epoch, order, reservation)
  redis.call('SET', key, format_seat({ kind = SOLD, epoch = epoch, order = order, reservation = reservation }))
  record(key, 's')
end

local function free_seat(key)
  redis.call('DEL', key)
  record(key, '.')
end

-- Marks a reservation as ended, so that a reader of the database that still saw it as live cannot restore it.
local function mark_ended(seat_key, order)
  redis.call('SET', seat_key .. ':ended:' .. order, '', 'PX', HOUR_MS)
end

local function has_ended(seat_key, order)
  return redis.call('EXISTS', seat_key .. ':ended:' .. order) == 1
end

local function includes_bought(holder_key)
  return string.find(holder_key, '}:buyer:', 1, true) ~= nil
end

-- Limits how many seats a holder (a session, card or address) can lock without buying them. The set of a holder has one
-- member for each lock: "label|basketToken" or "label|token|key of the request". Members of old locks stay in the set until
-- its size exceeds the limit. Only then, the locks are counted.
--
-- If the limit includes bought seats, the members are "label|basketToken" or "label|orderId".
local function count_locks(holder_key, except)
  local count = 0
  for _, member in ipairs(redis.call('SMEMBERS', holder_key)) do
    local label, token, request_key = string.match(member, '^([^|]+)|([^|]+)|?(.*)$')
    local seat = read_seat(seat_key_of(holder_key, label))
    local is_bought = request_key ~= '' and redis.call('HGET', request_key, 'state') == 'done'
    if includes_bought(holder_key) then
      if (seat.order or seat.basket) ~= token then
        redis.call('SREM', holder_key, member)
      elseif not except[label] then
        count = count + 1
      end
    elseif is_bought or seat.kind ~= IN_BASKET and seat.kind ~= HELD then
      redis.call('SREM', holder_key, member)
    elseif not except[label] and (seat.token or seat.basket) == token then
      count = count + 1
    end
  end
  return count
end

-- KEYS contains the holders from index "first_key" on, and "limits" their limits, separated by "|". Returns the index of a
-- holder that would exceed its limit, and adds nothing then. The seats in "released" are not counted.
local function add_locks(first_key, limits, labels, holder_suffix, buyer_suffix, released)
  local except = {}
  for i = 1, #labels do
    except[labels[i]] = true
  end
  for label in pairs(released) do
    except[label] = true
  end
  for i, limit in ipairs(fields(limits)) do
    local key = KEYS[first_key + i - 1]
    local is_near_limit = redis.call('SCARD', key) + #labels > tonumber(limit)
    if is_near_limit and count_locks(key, except) + #labels > tonumber(limit) then
      return i
    end
  end
  for i = first_key, #KEYS do
    local is_buyer, members = includes_bought(KEYS[i]), {}
    for at = 1, #labels do
      members[at] = labels[at] .. '|' .. (is_buyer and buyer_suffix or holder_suffix)
    end
    redis.call('SADD', KEYS[i], unpack(members))
    redis.call('PEXPIRE', KEYS[i], is_buyer and BUYER_TTL_MS or HOUR_MS)
  end
end

-- The version of the keys if the script changes seats, and those are loaded.
local prefix = string.match(KEYS[1], '^(.*}:)changes$')
local loaded_version = prefix and tonumber(redis.call('HGET', prefix .. 'epochs', '#ready'))
-- Returned instead of running the script, if a later release has written the keys that it would change.
local refusal = loaded_version and loaded_version > VERSION and redis.error_reply('NEWER ' .. loaded_version)

-- Called after the script.
local function append_changes()
  if #changes > 0 then
    redis.call('XADD', KEYS[1], 'MAXLEN', '~', '10000', '*', unpack(changes))
  end
end
