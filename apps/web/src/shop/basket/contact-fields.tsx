/** The buyer's name and address, which stay in this tab for its next order, and the shop's own fields, which do not. */
import { effect, signal } from '@preact/signals';
import type { ShopSettings } from '@seatlog/contracts';
import styles from './contact-fields.module.css';
import { tabStorage } from '../../page/storage.ts';
import { settings } from '../settings.ts';

const KEY = 'seatlog.contact';
const PURPOSE_KEY = 'seatlog.details-for';

const EMPTY: Record<'name' | 'email', string> & Record<string, string> = { name: '', email: '' };

const contact = signal<typeof EMPTY>({ ...EMPTY, ...(JSON.parse(tabStorage.getItem(KEY) ?? '{}') as typeof EMPTY) });

effect(() => tabStorage.setItem(KEY, JSON.stringify(contact.value)));

/** Returns the fields for the request. A detail that the buyer has left empty is not sent. */
export function enteredFields(): typeof EMPTY {
  const { name, email, ...details } = contact.peek();
  return { name, email, ...Object.fromEntries(Object.entries(details).filter(([, text]) => text !== '')) };
}

export function forgetDetails(): void {
  const { name, email } = contact.peek();
  contact.value = { ...EMPTY, name, email };
}

/** An order that goes to the bank completes without this page. If it fails there, its seats return with their details. */
export function keepDetailsFor(seatIds: readonly string[]): void {
  tabStorage.setItem(PURPOSE_KEY, JSON.stringify(seatIds));
}

/** Forgets the details unless they were entered for this event, or were kept for one of these seats. */
export function beginOrder(eventId: string, seatIds: readonly string[]): void {
  const purpose = JSON.parse(tabStorage.getItem(PURPOSE_KEY) ?? '[]') as string[];
  if (![eventId, ...seatIds].some((id) => purpose.includes(id))) forgetDetails();
  tabStorage.setItem(PURPOSE_KEY, JSON.stringify([eventId]));
}

function change({ currentTarget }: { readonly currentTarget: HTMLInputElement | HTMLSelectElement }): void {
  contact.value = { ...contact.peek(), [currentTarget.name]: currentTarget.value };
}

interface ContactFieldsProps {
  /** The event needs both a name and an address. */
  readonly isRequired: boolean;
  readonly isDisabled: boolean;
  /** The name of the field that the server has refused. */
  readonly invalidField: string | undefined;
}

export function ContactFields({ isRequired, isDisabled, invalidField }: ContactFieldsProps) {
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
          aria-invalid={invalidField === 'name'}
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
          pattern="\s*[^\s@,;]+@[^\s@,;.]+(\.[^\s@,;.]+)+\s*"
          title="One address, such as anna@example.org"
          required={isRequired}
          aria-invalid={invalidField === 'email'}
          aria-describedby={invalidField === 'email' ? 'problem' : 'contact-hint'}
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
      {settings.value?.orderFields?.map((field) => (
        <DetailField key={field.name} field={field} isDisabled={isDisabled} isInvalid={field.name === invalidField} />
      ))}
    </div>
  );
}

interface DetailFieldProps {
  readonly field: NonNullable<ShopSettings['orderFields']>[number];
  readonly isInvalid: boolean;
  readonly isDisabled: boolean;
}

function DetailField({ field: { name, label, choices, maxLength }, isDisabled, isInvalid }: DetailFieldProps) {
  const shared = { class: 'field', name, value: contact.value[name] ?? '', 'aria-invalid': isInvalid };
  return (
    <label class={styles['detail']}>
      {label}
      {choices === undefined ? (
        <input {...shared} autocomplete="off" maxLength={maxLength} readOnly={isDisabled} onInput={change} />
      ) : (
        <select {...shared} disabled={isDisabled} onChange={change}>
          <option value="">Not chosen</option>
          {choices.map((choice) => (
            <option key={choice} value={choice}>
              {choice}
            </option>
          ))}
        </select>
      )}
    </label>
  );
}
