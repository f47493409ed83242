-- Stores the challenge of an order's payment.
-- KEYS  challenge, schedule
-- ARGV  orderId, reference of the payment, value, ttl, and for an open challenge the time of its first check
-- An ended challenge replaces only the open one of the same payment.
local is_open = ARGV[5] ~= nil
if is_open then
  redis.call('ZADD', KEYS[2], ARGV[5], ARGV[1])
elseif redis.call('HGET', KEYS[1], 'open') == ARGV[2] then
  redis.call('ZREM', KEYS[2], ARGV[1])
else
  return 0
end
redis.call('HSET', KEYS[1], 'open', is_open and ARGV[2] or '', 'value', ARGV[3])
return redis.call('PEXPIRE', KEYS[1], ARGV[4])
