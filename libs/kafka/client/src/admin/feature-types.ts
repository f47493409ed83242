export interface FeatureDescription {
  readonly name: string;
  /** Lowest level that the responding broker supports. */
  readonly minLevel: number;
  /** Highest level that the responding broker supports. */
  readonly maxLevel: number;
  /** The cluster's finalized level; 0 if the feature is disabled. */
  readonly level: number;
  /** Grows with each change of the cluster's metadata; -1 if it is unknown. */
  readonly epoch: number;
}

export interface FeatureUpdate {
  readonly name: string;
  /** 0 disables the feature. */
  readonly level: number;
  /** Required to lower a level. `unsafe` also accepts a downgrade that can lose data. */
  readonly downgrade?: 'safe' | 'unsafe';
}
