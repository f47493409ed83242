import type { LabSetting } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import styles from './lab.module.css';

interface SettingFieldProps {
  readonly setting: LabSetting;
  readonly values: readonly string[];
  /** Never called with an empty list. */
  readonly onChange: (values: readonly string[]) => void;
}

/** `10,000`, `16.384` or `10 000`, which may be one number or two. */
const GROUPED_NUMBER =
  /(?<![\d.,])[1-9]\d?[.,]\d{3}(?:[.,]\d{3})*(?![\d.,])|(?<![\d.])[1-9]\d{0,2}(?:[\s.,]0\d\d)+(?!\d)/;

/** Each value is a chip that can be switched on and off. */
export function SettingField({ setting, values, onChange }: SettingFieldProps) {
  const { name, description, choices, suggestions, meanings = [] } = setting;
  // A chip that is switched off keeps its place, and with it the focus.
  const [earlier, setEarlier] = useState<readonly string[]>([]);
  const [ambiguous, setAmbiguous] = useState<string | undefined>();
  const chips = [...new Set([...(choices ?? [setting.default]), ...earlier, ...values])].filter((chip) => chip !== '');
  if (chips.every((chip) => Number.isFinite(Number(chip)))) chips.sort((one, other) => Number(one) - Number(other));
  const toggle = (chip: string) => {
    const changed = chips.filter((value) => values.includes(value) !== (value === chip));
    setEarlier(chips);
    if (changed.length > 0) onChange(changed);
  };
  const add = (input: HTMLInputElement) => {
    // Faults and factors have fractions, as in kill-leader@1.500s.
    const isWhole = name !== 'time-factor' && !/[a-z]/i.test(input.value);
    const grouped = isWhole ? GROUPED_NUMBER.exec(input.value)?.[0] : undefined;
    setAmbiguous(grouped);
    if (grouped !== undefined) return;
    const withUnits = input.value.replaceAll(/(?<=\d)\s+(?=(?:ms|s|m|h)\b)/g, '');
    const added = withUnits.split(/[\s,;]+/).filter((value) => value !== '');
    input.value = '';
    onChange([...new Set([...values, ...added])]);
  };
  return (
    <div class={styles['setting']} role="group" aria-label={name} data-setting={name}>
      <span>
        <b>{name}</b> {description}
      </span>
      {chips.map((chip) => (
        <button
          key={chip}
          type="button"
          class="button small"
          aria-pressed={values.includes(chip)}
          onClick={() => toggle(chip)}
        >
          {chip}
        </button>
      ))}
      {choices === null && (
        <>
          <input
            class="field small"
            aria-label={`Add a value of ${name}`}
            placeholder="+ add"
            aria-invalid={ambiguous !== undefined}
            list={`${name}-values`}
            onChange={({ currentTarget }) => add(currentTarget)}
          />
          <datalist id={`${name}-values`}>
            {suggestions
              .filter((value) => !chips.includes(value))
              .map((value) => (
                <option key={value} value={value} />
              ))}
          </datalist>
          {meanings.length > 0 && (
            <select
              class="field small"
              aria-label={`Choose a value of ${name}`}
              value=""
              onChange={({ currentTarget }) => onChange([...new Set([...values, currentTarget.value])])}
            >
              <option value="">Choose…</option>
              {meanings.map((meaning) => (
                <option key={meaning.value} value={meaning.value}>
                  {meaning.name}
                </option>
              ))}
            </select>
          )}
          {meanings
            .filter(({ value }) => values.some((text) => text.split(/[+:@]/).includes(value)))
            .map((meaning) => (
              <span key={meaning.value}>
                <b>{meaning.name}.</b> {meaning.sentence}
              </span>
            ))}
          {ambiguous !== undefined && (
            <p class="message alarm" role="alert">
              {ambiguous} is ambiguous. Write {ambiguous.replaceAll(/\D/g, '')} for one number, or add one value at a
              time.
            </p>
          )}
        </>
      )}
    </div>
  );
}
