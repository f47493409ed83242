import { Section, Table } from '../cluster/table.tsx';
import { RecordStep } from './log-steps.tsx';

const DIFFERENCES = [
  ['Unit on disk', 'single record', 'record batch, version 2', 'record batch, version 2'],
  [
    'Checksum',
    'CRC-32 per record, with the offset',
    'CRC-32C per batch, without offset and epoch',
    'CRC-32C per batch, without offset and epoch',
  ],
  ['Protocol', 'its own', 'Kafka’s', 'Kafka’s'],
  [
    'Offset index',
    'sparse, memory-mapped',
    'sparse, in memory, saved when the segment rolls',
    'sparse, memory-mapped, preallocated',
  ],
  ['Replication', 'none', 'in-sync replicas and leader epochs', 'in-sync replicas and leader epochs'],
  ['Controllers', 'none', 'Raft, one or three fixed voters', 'Raft, voters can change'],
  ['Committed offsets', 'records of an internal topic', 'records of an internal topic', 'records of an internal topic'],
];

export function Summary() {
  return (
    <>
      <Section title="Three brokers">
        <Table label="Differences" columns={['aspect', 'MyKafka', 'Seatlog', 'Apache Kafka']}>
          {DIFFERENCES.map(([aspect, ...brokers]) => (
            <tr key={aspect}>
              <th scope="row">
                <b>{aspect}</b>
              </th>
              {brokers.map((text, index) => (
                <td key={index}>{text}</td>
              ))}
            </tr>
          ))}
        </Table>
        <p class="quiet">
          <code>docs/reference/deviations.md</code> lists the differences between Seatlog and Apache Kafka.
        </p>
      </Section>
      <Section title="Try both checksums">
        <RecordStep />
      </Section>
    </>
  );
}
