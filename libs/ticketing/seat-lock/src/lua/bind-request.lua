-- Binds an idempotency key to a request, because a section cannot see that the key is used in another section.
-- KEYS  binding
-- ARGV  token, fingerprint, requestTtl
-- Returns 1, or 0 if the key belongs to another request.
local binding_key = KEYS[1]
local token, fingerprint, request_ttl = unpack(ARGV)
local bound_fingerprint = redis.call('HVALS', binding_key)[1]
if bound_fingerprint and bound_fingerprint ~= fingerprint then
  return 0
end
redis.call('HSET', binding_key, token, fingerprint)
redis.call('PEXPIRE', binding_key, request_ttl)
return 1
