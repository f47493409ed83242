import { useEffect, useRef, useState } from 'preact/hooks';
import { secretIn } from './secret-link.ts';
import { secret } from './secret.ts';
import styles from './secret-form.module.css';

/** Says where the links with the secrets are. */
export function WhereTheLinkIs() {
  return (
    <>
      The link is in the terminal in which Seatlog was started. With Compose, look in
      <code>docker compose logs provision</code>
    </>
  );
}

/** Asks for the secret after the server has refused a request. `variable` is its name on the server. */
export function SecretForm({ label, variable }: { readonly label: string; readonly variable: string }) {
  const [text, setText] = useState('');
  const [isSaved, setSaved] = useState(false);
  const [refused] = useState(secret.peek());
  const form = useRef<HTMLFormElement>(null);
  // It can appear far from the button that was pressed.
  useEffect(() => {
    form.current?.scrollIntoView({ block: 'nearest' });
  }, []);
  const save = (event: Event) => {
    event.preventDefault();
    // This form can be inside another one, which must not be sent.
    event.stopPropagation();
    secret.value = secretIn(text) ?? secret.peek();
    setSaved(true);
  };
  return (
    <form class={`message ${styles['form']}`} onSubmit={save} ref={form}>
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
        {(isSaved || secret.value !== refused) && (
          <b>Repeat your last step. If this form stays, the secret is wrong. </b>
        )}
        Paste the link with the secret, or the value of {variable}. This browser remembers it. <WhereTheLinkIs />
      </p>
    </form>
  );
}
