-- Replaces the seats of a buyer's basket. Free seats are held until the deadline of the basket, and all that are not
-- requested are released. Creates a basket if the buyer has none.
--
-- KEYS  changes, epochs, basket, then one for each requested seat, then the holders whose locks are limited
-- ARGV  sessionId, token of the basket or '', token for a new basket, holdMs, extensions, limits of the holders, number of
--       requested seats, their current prices separated by "|" or '', '1' if a refused seat must leave the basket unchanged.
--       For one section of a basket on a cluster also: lockedUntil, and "|label|...|" of the seats that may be added. The
--       "token for a new basket" and the extensions are then those of the whole basket.
-- Returns one of
--   { 'held', token, lockedUntil, now, extensionsLeft, "label|price|..." of the seats that were in the basket before,
--     label of each refused seat, 'H' | 'S' | 'B', ... }
--   { 'over-limit', index }  this holder would have too many seats
--   { 'gone' }        the basket has expired, or its seats have been paid for
--   { 'not-loaded' }  the seats of the event are not loaded
local session, token, shared_until, added = ARGV[1], ARGV[2], ARGV[10], ARGV[11]
local prices = fields(ARGV[8])
if not loaded_version then
  return { 'not-loaded' }
end

local basket = read_basket(KEYS[3])
local owned, kept_prices = held_by_basket(KEYS[3], basket)
if shared_until then
  if basket.token ~= ARGV[3] then
    -- Concurrent requests of the buyer may have created another basket.
    for _, key in pairs(owned) do
      free_seat(key)
    end
    basket, owned = { token = ARGV[3], locked_until = tonumber(shared_until), extensions = tonumber(ARGV[5]) }, {}
  end
elseif next(owned) == nil then
  basket = { token = ARGV[3], locked_until = now + ARGV[4], extensions = tonumber(ARGV[5]) }
  if token ~= '' then
    return { 'gone' }
  end
elseif token ~= '' and token ~= basket.token then
  return { 'gone' }
end

local labels, free, kept = {}, {}, {}
local result = { 'held', basket.token, whole(basket.locked_until), whole(now), basket.extensions, '' }
for i = 4, 3 + ARGV[7] do
  local label = label_of(KEYS[i])
  local value = redis.call('GET', KEYS[i])
  if value and not owned[label] then
    result[#result + 1] = label
    result[#result + 1] = fields(value)[1]
  elseif value or not added or string.find(added, '|' .. label .. '|', 1, true) then
    labels[#labels + 1] = label
    if not value then
      free[#free + 1] = i
    elseif kept_prices[label] then
      kept[#kept + 1] = label .. '|' .. kept_prices[label]
    end
    owned[label] = nil
  end
end
if ARGV[9] == '1' and #result > 6 then
  return result
end
local over_limit = #free > 0 and add_locks(4 + ARGV[7], ARGV[6], labels, basket.token, basket.token, owned)
if over_limit then
  return { 'over-limit', over_limit }
end
result[6] = table.concat(kept, '|')
for _, i in ipairs(free) do
  put_in_basket(KEYS[i], basket, session, prices[i - 3])
end
for _, key in pairs(owned) do
  free_seat(key)
end

if #labels == 0 then
  redis.call('DEL', KEYS[3])
else
  save_basket(KEYS[3], basket, 'token', basket.token, 'seats', table.concat(labels, '|'))
end
return result
