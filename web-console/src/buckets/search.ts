export interface KvSearch {
  q?: string;
  key?: string;
  watch?: true;
}
