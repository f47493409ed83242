-- Extends the hold of a basket.
-- KEYS  changes, basket
-- ARGV  sessionId, token, holdMs. For one section of a basket on a cluster also: the new lockedUntil and extensionsLeft.
-- Returns { 'extended', lockedUntil, now, extensionsLeft }, { 'none-left' }, or { 'gone' } if the basket has expired or its
-- seats have been paid for.
local basket = read_basket(KEYS[2])
local owned, prices = held_by_basket(KEYS[2], basket)
if basket.token ~= ARGV[2] or (next(owned) == nil and not ARGV[4]) then
  return { 'gone' }
end
if basket.extensions == 0 then
  return { 'none-left' }
end
basket.extensions = tonumber(ARGV[5] or basket.extensions - 1)
basket.locked_until = tonumber(ARGV[4] or now() + ARGV[3])
for label, key in pairs(owned) do
  put_in_basket(key, basket, ARGV[1], prices[label])
end
redis.call('HSET', KEYS[2], 'until', whole(basket.locked_until), 'extensions', basket.extensions)
redis.call('PEXPIREAT', KEYS[2], whole(basket.locked_until))
return { 'extended', whole(basket.locked_until), whole(now()), basket.extensions }
