import { useState } from 'preact/hooks';
import { secretIn } from './secret-link.ts';
import { secret } from './secret.ts';
import styles from './secret-form.module.css';

/** Asks for the secret after the server has refused a request. `variable` is its name on the server. */
export function SecretForm({ label, variable }: { readonly label: string; readonly variable: string }) {
  const [text, setText] = useState('');
  const [isSaved, setSaved] = useState(false);
  const save = (event: Event) => {
    event.preventDefault();
    secret.value = secretIn(text) ?? secret.peek();
    setSaved(true);
  };
  return (
    <form class={`message ${styles['form']}`} onSubmit={save}>
      <label for="secret">{label}</label>
      <div>
        <input
          id="secret"
          class="field"
          type="password"
          required
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <button type="submit" class="button main">
          Continue
        </button>
      </div>
      <p role="status">
        {isSaved && <b>Repeat your last step. If this form stays, the secret is wrong. </b>}
        Paste the link that the demo or Compose has printed, or the value of {variable}. This browser remembers it.
      </p>
    </form>
  );
}
