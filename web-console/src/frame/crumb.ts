export interface Crumb {
  text: string;
  mono?: boolean;
  /** The address has only an id, so the name of the page replaces the text once it is known. */
  named?: boolean;
}
