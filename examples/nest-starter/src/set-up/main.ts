/** Creates the tables and the topics, and exits. It can run again at any time. */
import { createClient } from '@seatlog/kafka-client';
import { sql } from 'kysely';
import { config } from '../sale/config.js';
import { Database } from '../sale/database.js';
import { client } from '../sale/kafka.js';
import { decisions, orders } from '../sale/topics.js';

/** The number of workers that can share the orders. */
const PARTITIONS = 6;

const database = new Database();
const schema = sql.id(config.SALE);
await sql`
  CREATE SCHEMA IF NOT EXISTS ${schema};

  CREATE TABLE IF NOT EXISTS ${schema}.orders (
    id     text PRIMARY KEY,
    seat   text NOT NULL,
    buyer  text NOT NULL,
    status text NOT NULL CHECK (status IN ('CONFIRMED', 'REJECTED'))
  );

  -- This index alone makes it impossible to sell a seat twice.
  CREATE UNIQUE INDEX IF NOT EXISTS one_order_per_seat ON ${schema}.orders (seat) WHERE status = 'CONFIRMED';

  CREATE TABLE IF NOT EXISTS ${schema}.outbox (
    id       bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    decision jsonb NOT NULL
  );
`.execute(database);
await database.destroy();

// The topics get the cluster's default number of replicas.
const kafka = createClient(client);
const topics = [orders.name, `${orders.name}.dlq`, decisions.name].map((name) => ({ name, partitions: PARTITIONS }));
await kafka.admin().createTopics(topics, { ifNotExists: true });
await kafka.close();
