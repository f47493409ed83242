-- Extends the hold of a basket.
-- KEYS  changes, basket
-- ARGV  sessionId, token, holdMs. For one section of a basket on a cluster also: the new lockedUntil and extensionsLeft.
-- Returns { 'extended', lockedUntil, now, extensionsLeft }, { 'none-left' }, or { 'gone' } if the basket has expired or its
-- seats have been paid for.
local basket = read_basket(KEYS[2])
local owned = held_by_basket(KEYS[2], basket)
if basket.token ~= ARGV[2] or (next(owned) == nil and not ARGV[4]) then
  return { 'gone' }
end
if basket.extensions == 0 then
  return { 'none-left' }
end
extend_basket(KEYS[2], basket, ARGV[1], tonumber(ARGV[4] or now + ARGV[3]), tonumber(ARGV[5] or basket.extensions - 1))
return { 'extended', whole(basket.locked_until), whole(now), basket.extensions }
