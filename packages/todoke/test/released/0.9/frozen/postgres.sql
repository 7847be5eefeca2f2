-- One row for each event that Todoke has applied to this database. Do not delete rows.
create table if not exists todoke_receipts (
  component text not null,
  event_id text not null,
  event_type text not null,
  fingerprint text not null,
  digest text,
  recorded_at timestamptz not null default now(),
  primary key (component, event_id)
);

create table plans (id text not null);
insert into todoke_receipts (component, event_id, event_type, fingerprint, digest, recorded_at) values ('shop/Club', 'committed', 'plan.started', '708ff6b4145ad751a804fc3742a1d862c17b20290b26390c4995ec3c783c0e80', 'NVCRbSaEV-g RBNvo1WzZ4o', '2027-01-06T07:22:48.191+00:00');
insert into todoke_receipts (component, event_id, event_type, fingerprint, digest, recorded_at) values ('shop/Club', 'half', 'plan.started', '1004914657a015ddff5324ab10eae6da5bea157a1309f159e8581db958d7ea35', '-wLba-W2whg RBNvo1WzZ4o', '2027-01-06T07:22:51.03+00:00');
insert into plans (id) values ('committed');
insert into plans (id) values ('half');
