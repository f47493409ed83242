-- Stores the challenge of an order's payment.
-- KEYS  challenge, schedule
-- ARGV  orderId, reference of the payment, value, ttl, and for an open challenge the time of its first check
-- An ended challenge replaces only the open one of the same payment.
local challenge_key, schedule_key = unpack(KEYS)
local order, reference, value, ttl, first_check = unpack(ARGV)
local is_open = first_check ~= nil
if is_open then
  redis.call('ZADD', schedule_key, first_check, order)
elseif redis.call('HGET', challenge_key, 'open') == reference then
  redis.call('ZREM', schedule_key, order)
else
  return 0
end
redis.call('HSET', challenge_key, 'open', is_open and reference or '', 'value', value)
return redis.call('PEXPIRE', challenge_key, ttl)
