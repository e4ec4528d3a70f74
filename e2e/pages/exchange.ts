// Page object for import and export: the Share sheet, the status bar, file uploads, drag and drop, and
// pasting.
import { readFile } from 'node:fs/promises';
import { type Download, type Locator, type Page, expect } from '@playwright/test';

export class Exchange {
  /** The bar below the header that reports imports and exports, and offers to restore the previous run. */
  readonly statusBar: Locator;

  constructor(readonly page: Page) {
    this.statusBar = page.getByRole('region', { name: 'Open and save', exact: true });
  }

  /** Opens the Share sheet if it is closed. */
  async openShareSheet() {
    if (await this.page.getByRole('region', { name: 'Share', exact: true }).isVisible()) return;
    await this.page.getByRole('button', { name: 'More', exact: true }).click();
    await this.page.getByRole('menuitem', { name: 'Share', exact: true }).click();
  }

  async chooseFile(name: string, content: Buffer | string) {
    await this.openShareSheet();
    const chooser = this.page.waitForEvent('filechooser');
    await this.page.getByRole('button', { name: 'Choose a file…', exact: true }).click();
    const buffer = Buffer.from(content);
    await (await chooser).setFiles({ name, mimeType: 'application/octet-stream', buffer });
  }

  /** Drops `content` onto the page as a file, or as plain text if `name` is omitted. */
  async drop(content: string, name?: string) {
    await this.page.evaluate(
      ([content, name]) => {
        const data = new DataTransfer();
        if (name === undefined) data.setData('text/plain', content);
        else data.items.add(new File([content], name));
        const target = document.querySelector('main')!;
        const event = (kind: string) =>
          target.dispatchEvent(new DragEvent(kind, { dataTransfer: data, bubbles: true, cancelable: true }));
        event('dragover');
        event('drop');
      },
      [content, name] as const,
    );
  }

  async paste(text: string) {
    await this.page.evaluate((text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', text);
      document.body.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
    }, text);
  }

  async expectOpened(expected: string | RegExp = /^Opened /) {
    await expect(this.statusBar).toContainText(expected);
  }

  /** Runs `trigger` and returns the name and content of the file that it downloads. */
  async download(trigger: () => Promise<void>): Promise<{ name: string; content: Buffer }> {
    const pending = this.page.waitForEvent('download');
    await trigger();
    const download: Download = await pending;
    return { name: download.suggestedFilename(), content: await readFile(await download.path()) };
  }
}

/** Parses CSV. Quoted fields must not span lines. */
export function parseCsv(text: string): string[][] {
  const field = /("(?:[^"]|"")*"|[^,]*)(,|$)/g;
  const lines = text.trimEnd().split('\r\n');
  return lines.map((line) => {
    const row: string[] = [];
    for (const [, value, end] of line.matchAll(field)) {
      row.push(value.startsWith('"') ? value.slice(1, -1).replaceAll('""', '"') : value);
      if (end === '') break;
    }
    return row;
  });
}
