import type { MetadataImage } from '../image/metadata-image.ts';

const MAX_TOPIC_NAME_LENGTH = 249;

export const GROUP_OFFSETS_TOPIC = '__consumer_offsets';
export const TRANSACTION_STATE_TOPIC = '__transaction_state';
const SHARE_GROUP_STATE_TOPIC = '__share_group_state';
export const METADATA_TOPIC = '__cluster_metadata';

const internalTopics: ReadonlySet<string> = new Set([
  GROUP_OFFSETS_TOPIC,
  TRANSACTION_STATE_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
]);

export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name);
}

export function validateTopicName(name: string): string | null {
  if (name === '') return 'A topic name must not be empty.';
  if (name === '.' || name === '..') return `A topic name must not be "${name}".`;
  if (name.length > MAX_TOPIC_NAME_LENGTH) {
    return `A topic name can have at most ${MAX_TOPIC_NAME_LENGTH} characters, but this one has ${name.length}.`;
  }
  if (!/^[a-zA-Z0-9._-]+$/.test(name)) {
    return 'A topic name can contain only ASCII letters, digits, ".", "_" and "-".';
  }
  return null;
}

/** Metric names replace dots with underscores, so `a.b` and `a_b` would collide. */
function collisionKey(name: string): string {
  return name.replaceAll('.', '_');
}

export class CollisionIndex {
  readonly #image: MetadataImage;
  #lowerCaseNames: Map<string, string> | undefined;
  #names: Map<string, string> | undefined;

  constructor(image: MetadataImage) {
    this.#image = image;
  }

  findCollision(name: string): string | undefined {
    const other = this.#index().get(collisionKey(name));
    return other === name ? undefined : other;
  }

  /** Returns a topic whose name differs only in case. Internal topics count even before they exist. */
  findOtherCase(name: string): string | undefined {
    this.#lowerCaseNames ??= new Map(
      [...this.#index().values(), ...internalTopics, METADATA_TOPIC].map((each) => [each.toLowerCase(), each]),
    );
    const other = this.#lowerCaseNames.get(name.toLowerCase());
    return other === name ? undefined : other;
  }

  add(name: string): void {
    this.#lowerCaseNames?.set(name.toLowerCase(), name);
    this.#index().set(collisionKey(name), name);
  }

  #index(): Map<string, string> {
    this.#names ??= new Map([...this.#image.topics.keys()].map((name) => [collisionKey(name), name]));
    return this.#names;
  }
}
