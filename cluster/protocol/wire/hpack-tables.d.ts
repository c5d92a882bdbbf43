declare module 'hpack.js/lib/hpack/huffman.js' {
  /** For each byte, and for the end of a string: the number of bits, and the code. */
  const huffman: {readonly encode: readonly (readonly [number, number])[]};
  export default huffman;
}

declare module 'hpack.js/lib/hpack/static-table.js' {
  const staticTable: {readonly table: readonly {readonly name: string; readonly value: string}[]};
  export default staticTable;
}
