// commands/campaign/queue/postgres-schema.ts: what etcdsim keeps in a database: its own tables, and the jobs that
// pg-boss has for it.
import {z} from 'zod';

export const SCHEMA = 'etcdsim';
/** Not the default of pg-boss, which another program may use with another version. */
export const JOBS_SCHEMA = 'etcdsim_jobs';
export const SCHEMA_VERSION = 1;

/** `paused`: it was interrupted, and may be continued. */
export type CampaignState = 'running' | 'paused' | 'finished';

export const TABLES = `
create schema if not exists ${SCHEMA};
create table ${SCHEMA}.version (version integer not null);
insert into ${SCHEMA}.version values (${SCHEMA_VERSION});
create table ${SCHEMA}.campaigns (
  -- Also the name of its queue in pg-boss.
  key text primary key,
  id text not null,
  code text not null,
  spec json not null,
  state text not null,
  coordinator uuid not null,
  -- Why the last worker that could not take part did not.
  rejection text,
  -- The last position of a result.
  position bigint not null default 0,
  created_at timestamptz not null default now(),
  -- The last sign of its coordinator.
  seen_at timestamptz not null default now()
);
create table ${SCHEMA}.results (
  campaign text not null references ${SCHEMA}.campaigns on delete cascade,
  scenario text not null,
  release text not null,
  seed bigint not null,
  position bigint not null,
  line json not null,
  -- Both with gzip.
  record bytea,
  stack bytea,
  primary key (campaign, scenario, release, seed),
  unique (campaign, position)
)`;

/**
 * The version of etcdsim, and runs by their numbers in the campaign (RunOrder). So a job cannot name anything that its
 * campaign does not.
 */
export const JOB_SCHEMA = z.object({code: z.string(), runs: z.array(z.int().min(0))});
export type JobData = z.infer<typeof JOB_SCHEMA>;

/**
 * In SQL. A coordinator writes `seen_at` every second. Without that, it was killed or is cut off, and workers leave its
 * campaign.
 */
export const HAS_COORDINATOR = `seen_at > now() - interval '30 seconds'`;
