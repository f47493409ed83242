-- Gives seats that were held while the clock was ahead the longest hold that a correct clock allows.
-- KEYS  changes, then one for each seat
-- ARGV  longest hold of a basket, longest hold of an order
-- Returns the number of changed holds.
local basket_ms, order_ms = tonumber(ARGV[1]), tonumber(ARGV[2])
local changed = 0
for i = 2, #KEYS do
  local key = KEYS[i]
  local seat = read_seat(key)
  if seat.kind == HELD and is_too_far(seat.locked_until, order_ms) then
    seat.locked_until = now + order_ms
    hold_seat(key, seat)
    changed = changed + 1
  elseif seat.kind == IN_BASKET and is_too_far(seat.locked_until, basket_ms) then
    local basket_key = string.match(key, '^.-}:') .. 'basket:' .. seat.session
    local basket = read_basket(basket_key)
    if basket.token == seat.basket then
      extend_basket(basket_key, basket, seat.session, now + basket_ms, basket.extensions)
      changed = changed + 1
    end
  end
end
return changed
