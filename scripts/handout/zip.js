// A minimal ZIP writer (PKWARE APPNOTE 6.3, §4.3.7, §4.3.12 and §4.3.16).

/** Returns an archive of `files`, an object that maps ASCII file names to text. */
async function zip(files) {
  const [entries, directory] = [[], []];
  let offset = 0;
  for (const [name, text] of Object.entries(files)) {
    const [nameBytes, data] = [name, text].map((string) => new TextEncoder().encode(string));
    const deflated = await compress('deflate-raw', data);
    const sharedFields = [
      [20, 2], // Version needed to extract: 2.0
      [0, 2], // Flags
      [8, 2], // Compression method: deflate
      [0, 2], // Modification time
      [0x5821, 2], // Modification date: fixed at January 1, 2024, to make archives reproducible
      [crc32(data), 4],
      [deflated.length, 4],
      [data.length, 4],
      [nameBytes.length, 2],
      [0, 2], // Extra field length
    ];
    const localHeader = encodeRecord(0x04034b50, sharedFields);
    entries.push(localHeader, nameBytes, deflated);
    directory.push(encodeRecord(0x02014b50, [[20, 2], ...sharedFields, [0, 2], [0, 2], [0, 2], [0, 4], [offset, 4]]), nameBytes);
    offset += localHeader.length + nameBytes.length + deflated.length;
  }
  const count = Object.keys(files).length;
  const directorySize = directory.reduce((sum, part) => sum + part.length, 0);
  const endRecord = encodeRecord(0x06054b50, [[0, 2], [0, 2], [count, 2], [count, 2], [directorySize, 4], [offset, 4], [0, 2]]);
  return new Blob([...entries, ...directory, endRecord], { type: 'application/zip' });
}

/** Encodes a signature followed by little-endian fields, each given as `[value, size in bytes]`. */
function encodeRecord(signature, fields) {
  const encode = ([value, size]) => Array.from({ length: size }, (_, byte) => (value >>> (8 * byte)) & 255);
  return Uint8Array.from([[signature, 4], ...fields].flatMap(encode));
}

/** Computes CRC-32 with the ISO 3309 polynomial. */
function crc32(bytes) {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 && 0xedb88320);
  }
  return ~crc >>> 0;
}
