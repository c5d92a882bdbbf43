// reports/campaign/named.ts: the two names of a cause, or of a change of behaviour. An accept file takes both.

export interface Named {
  /** The same in every night: `14370`, `exit-after-restart`. */
  readonly name: string;
  /** Present if `name` is too long for folders and for readers. */
  readonly printedName?: string | undefined;
}

export const nameText = ({name, printedName = name}: Named): string => printedName;
