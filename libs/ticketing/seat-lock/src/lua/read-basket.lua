-- KEYS  basket
-- Returns { now, token, lockedUntil, extensionsLeft, "label|price" of each held seat }, or { now } if there is no basket.
local basket = read_basket(KEYS[1])
if not basket.token or basket.locked_until < now then
  return { whole(now) }
end
local result = { whole(now), basket.token, whole(basket.locked_until), basket.extensions }
local owned, prices = held_by_basket(KEYS[1], basket)
for label in pairs(owned) do
  result[#result + 1] = label .. '|' .. (prices[label] or '')
end
return result
