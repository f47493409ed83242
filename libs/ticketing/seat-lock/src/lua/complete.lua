-- Replaces an attempt by the response of its request, for retries with the same idempotency key. The response is split into
-- the fields 1, 2 and so on, because a hash takes about three times the memory if one of its values exceeds 64 bytes.
-- KEYS  request
-- ARGV  claim, response, requestTtl, reference of the payment or ''
-- Returns 1, or 0 if another request has resumed the attempt.
local PART_BYTES = 64
local request_key = KEYS[1]
local claim, response, request_ttl, payment_reference = unpack(ARGV)
local owner, fingerprint = unpack(redis.call('HMGET', request_key, 'claim', 'fingerprint'))
if owner ~= claim then
  return 0
end
local entries = { 'fingerprint', fingerprint, 'state', 'done', 'payment', payment_reference }
for part = 1, math.ceil(#response / PART_BYTES) do
  entries[#entries + 1] = part
  entries[#entries + 1] = string.sub(response, (part - 1) * PART_BYTES + 1, part * PART_BYTES)
end
redis.call('DEL', request_key)
redis.call('HSET', request_key, unpack(entries))
redis.call('PEXPIRE', request_key, request_ttl)
return 1
