/** The two ways of an order into the database, and the part of each that the buyer waits for. */
import styles from './experiments.module.css';

const WAYS = [
  { name: 'No log', before: 'API → PostgreSQL', after: 'already confirmed' },
  { name: 'Log', before: 'API → log', after: 'worker → PostgreSQL' },
] as const;

export function WaysPicture() {
  return (
    <table class={styles['ways']}>
      <thead>
        <tr>
          <th>way</th>
          <th>while the buyer waits</th>
          <th>after the response</th>
        </tr>
      </thead>
      <tbody>
        {WAYS.map(({ name, before, after }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{before}</td>
            <td>{after}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
