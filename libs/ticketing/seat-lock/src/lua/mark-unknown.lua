-- Marks the outcome as unknown: the seats stay locked, and a retry can resume the attempt immediately.
-- KEYS  request
-- ARGV  claim
-- Returns 1, or 0 if another request has resumed the attempt.
local request_key, claim = KEYS[1], ARGV[1]
if redis.call('HGET', request_key, 'claim') ~= claim then
  return 0
end
redis.call('HSET', request_key, 'state', 'unknown', 'lease', '0')
return 1
