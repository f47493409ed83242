-- Extends the hold of a basket.
-- KEYS  changes, basket
-- ARGV  sessionId, token, holdMs. For one section of a basket on a cluster also: the new lockedUntil and extensionsLeft.
-- Returns { 'extended', lockedUntil, now, extensionsLeft }, { 'none-left' }, or { 'gone' } if the basket has expired or its
-- seats have been paid for.
local basket_key = KEYS[2]
local session, token, hold_ms, shared_until, shared_extensions = unpack(ARGV)
local basket = read_basket(basket_key)
local owned = held_by_basket(basket_key, basket)
if basket.token ~= token or (next(owned) == nil and not shared_until) then
  return { 'gone' }
end
if basket.extensions == 0 then
  return { 'none-left' }
end
local locked_until = tonumber(shared_until or now + hold_ms)
extend_basket(basket_key, basket, session, locked_until, tonumber(shared_extensions or basket.extensions - 1))
return { 'extended', whole(basket.locked_until), whole(now), basket.extensions }
