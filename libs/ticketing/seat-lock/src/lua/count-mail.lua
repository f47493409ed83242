-- Counts a mail against all limits or none. A mail that was counted passes again, so that its retries cost nothing.
-- KEYS  for each limit, a sorted set of the mails by their time
-- ARGV  messageId, now, window, then the maximum of each limit
-- Returns the index of a limit that is reached, or 0.
local id, now, window = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3])
for _, key in ipairs(KEYS) do
  redis.call('ZREMRANGEBYSCORE', key, '-inf', now - window)
  -- A mail that was counted while the clock was ahead counts from the present.
  for _, mail in ipairs(redis.call('ZRANGEBYSCORE', key, now + 60000, '+inf')) do
    redis.call('ZADD', key, ARGV[2], mail)
  end
  if redis.call('ZSCORE', key, id) then
    return 0
  end
end
for i, key in ipairs(KEYS) do
  if redis.call('ZCARD', key) >= tonumber(ARGV[3 + i]) then
    return i
  end
end
for _, key in ipairs(KEYS) do
  redis.call('ZADD', key, ARGV[2], id)
  redis.call('PEXPIRE', key, window)
end
return 0
