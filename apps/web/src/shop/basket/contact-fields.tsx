/** The buyer's name and address. They stay in this tab for its next order. */
import { effect, signal } from '@preact/signals';
import type { OrderDetails } from '@seatlog/contracts';
import styles from './contact-fields.module.css';
import { tabStorage } from '../../page/storage.ts';

const KEY = 'seatlog.contact';

/** The order sends all of these, so each detail of an order needs a field below. */
const EMPTY: Record<'name' | 'email', string> & Record<keyof OrderDetails, string> = { name: '', email: '' };

export const contact = signal({ ...EMPTY, ...(JSON.parse(tabStorage.getItem(KEY) ?? '{}') as typeof EMPTY) });

effect(() => tabStorage.setItem(KEY, JSON.stringify(contact.value)));

interface ContactFieldsProps {
  /** The event needs both a name and an address. */
  readonly isRequired: boolean;
  readonly isDisabled: boolean;
}

export function ContactFields({ isRequired, isDisabled }: ContactFieldsProps) {
  const change = ({ currentTarget: { name, value } }: { readonly currentTarget: HTMLInputElement }) => {
    contact.value = { ...contact.peek(), [name]: value };
  };
  return (
    <div class={styles['contact']}>
      <label>
        Name
        <input
          class="field"
          name="name"
          autocomplete="name"
          maxLength={200}
          required={isRequired}
          pattern={isRequired ? '.*\\S.*' : undefined}
          value={contact.value.name}
          readOnly={isDisabled}
          onInput={change}
        />
      </label>
      <label>
        Email
        {/* Not `type="email"`: browsers reject accents before the @, and accept a domain without a dot. */}
        <input
          class="field"
          name="email"
          autocomplete="email"
          inputMode="email"
          placeholder="receives the tickets"
          autocapitalize="none"
          spellcheck={false}
          pattern="\s*[^\s@,;]+@[^\s@,;]+\.[^\s@,;.]+\s*"
          title="One address, such as anna@example.org"
          required={isRequired}
          aria-describedby="contact-hint"
          value={contact.value.email}
          readOnly={isDisabled}
          onInput={change}
        />
      </label>
      {/* It stays while the buyer types, so that the pay button does not move. */}
      <small id="contact-hint">
        {isRequired
          ? 'This event needs your name and email.'
          : 'Without an email address you get no mail, not even if the event changes.'}
      </small>
    </div>
  );
}
