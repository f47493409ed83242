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
local basket_key = KEYS[3]
local session, token, new_token, hold_ms, extensions, limits, seat_count, current_prices, all_or_none, shared_until, added =
  unpack(ARGV)
local first_holder_key = 4 + seat_count
local seat_keys, prices = { unpack(KEYS, 4, first_holder_key - 1) }, fields(current_prices)
if not loaded_version then
  return { 'not-loaded' }
end

local basket = read_basket(basket_key)
local owned, kept_prices = held_by_basket(basket_key, basket)
if shared_until then
  if basket.token ~= new_token then
    -- Concurrent requests of the buyer may have created another basket.
    for _, key in pairs(owned) do
      free_seat(key)
    end
    basket, owned = { token = new_token, locked_until = tonumber(shared_until), extensions = tonumber(extensions) }, {}
  end
elseif next(owned) == nil then
  basket = { token = new_token, locked_until = now + hold_ms, extensions = tonumber(extensions) }
  if token ~= '' then
    return { 'gone' }
  end
elseif token ~= '' and token ~= basket.token then
  return { 'gone' }
end

local labels, free, kept, refused = {}, {}, {}, {}
for i, key in ipairs(seat_keys) do
  local label, seat = label_of(key), read_seat(key)
  if seat.kind and not owned[label] then
    refused[#refused + 1] = label
    refused[#refused + 1] = seat.kind
  elseif seat.kind or not added or string.find(added, '|' .. label .. '|', 1, true) then
    labels[#labels + 1] = label
    if not seat.kind then
      free[#free + 1] = i
    elseif kept_prices[label] then
      kept[#kept + 1] = label .. '|' .. kept_prices[label]
    end
    owned[label] = nil
  end
end

local function held(kept_seats)
  return { 'held', basket.token, whole(basket.locked_until), whole(now), basket.extensions, kept_seats, unpack(refused) }
end

if all_or_none == '1' and #refused > 0 then
  return held('')
end
local over_limit = #free > 0 and add_locks(first_holder_key, limits, labels, basket.token, basket.token, owned)
if over_limit then
  return { 'over-limit', over_limit }
end
for _, i in ipairs(free) do
  put_in_basket(seat_keys[i], basket, session, prices[i])
end
for _, key in pairs(owned) do
  free_seat(key)
end

if #labels == 0 then
  redis.call('DEL', basket_key)
else
  save_basket(basket_key, basket, 'token', basket.token, 'seats', table.concat(labels, '|'))
end
return held(table.concat(kept, '|'))
