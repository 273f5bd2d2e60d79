// Resource mappings: one name for a device or directory on each node.
import type { HostPciDevice, HostUsbDevice, ResourceMapping } from '../api/answers';
import { call } from '../api/session.svelte';
import { partsOf, written } from '../guests/property';
import type { Option } from '../ui/Field.svelte';
import { t } from '../ui/words';

export type Kind = 'pci' | 'usb' | 'dir';

/** `map` has entries such as node=node1,path=/srv/media. A node may have several. */
export type Mapping = ResourceMapping;

export const nodeOf = (entry: string) => partsOf(entry, 'path').get('node') ?? '';

export const withoutNode = (entry: string) => written(partsOf(entry, 'path').set('node', ''), '');

/** An entry's device or directory. */
export function placeOf(entry: string) {
  const parts = partsOf(entry, 'path');
  return [parts.get('path'), parts.get('id')].filter(Boolean).join(' ');
}

const USB_HUB = 9;

/** A node's devices; each value is an entry without its node. */
export async function devicesOf(kind: 'pci' | 'usb', node: string): Promise<Option[]> {
  if (kind === 'pci') {
    return (await call<HostPciDevice[]>('GET', `/nodes/${node}/hardware/pci`)).map(device => {
      const id = `${device.vendor}:${device.device}`.replaceAll('0x', '');
      return {
        value: `path=${device.id},id=${id}${device.iommugroup < 0 ? '' : `,iommugroup=${device.iommugroup}`}`,
        label: [device.id, id, device.vendor_name, device.device_name].filter(Boolean).join(' '),
      };
    });
  }
  const devices = (await call<HostUsbDevice[]>('GET', `/nodes/${node}/hardware/usb`)).filter(
    device => device.usbpath && device.class !== USB_HUB,
  );
  const options = devices.flatMap(({ vendid, prodid, usbpath = '', product = '' }) => [
    { value: `id=${vendid}:${prodid}`, label: `${vendid}:${prodid} ${product}` },
    {
      value: `id=${vendid}:${prodid},path=${usbpath}`,
      label: `${vendid}:${prodid} ${product} (${t('port {port} only', { port: usbpath })})`,
    },
  ]);
  return [...new Map(options.map(option => [option.value, option])).values()];
}
