-- Tells a replay that fails from the work that only waits for it. Empty for all other stalls.
ALTER TABLE stalls ADD COLUMN code text NOT NULL DEFAULT '';
