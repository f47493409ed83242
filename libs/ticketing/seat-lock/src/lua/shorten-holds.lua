-- Gives seats that were held while the clock was ahead the longest hold that a correct clock allows.
-- KEYS  changes, then one for each seat
-- ARGV  longest hold of a basket, longest hold of an order
-- Returns the number of changed holds.
local basket_ms, order_ms = tonumber(ARGV[1]), tonumber(ARGV[2])
local changed = 0
for i = 2, #KEYS do
  local value = fields(redis.call('GET', KEYS[i]) or '')
  if value[1] == 'H' and is_too_far(tonumber(value[7]), order_ms) then
    value[7] = whole(now + order_ms)
    hold_seat(KEYS[i], table.concat(value, '|'), now + order_ms)
    changed = changed + 1
  elseif value[1] == 'B' and is_too_far(tonumber(value[5]), basket_ms) then
    local basket_key = string.match(KEYS[i], '^.-}:') .. 'basket:' .. value[4]
    local basket = read_basket(basket_key)
    if basket.token == value[3] then
      extend_basket(basket_key, basket, value[4], now + basket_ms, basket.extensions)
      changed = changed + 1
    end
  end
end
return changed
