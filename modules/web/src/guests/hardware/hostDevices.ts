// A node's PCI and USB devices as choices.
import type { HostPciDevice, HostUsbDevice } from '../../api/answers';
import type { Option } from '../../ui/Field.svelte';
import { t } from '../../ui/words';

export type PciDevice = HostPciDevice;

export type UsbDevice = HostUsbDevice;

const USB_HUB = 9;

/** An address without its function selects all functions of the device. */
export const pciOptions = (devices: PciDevice[]): Option[] =>
  devices.flatMap(({ id, vendor, device, vendor_name, device_name, iommugroup }) => {
    const name = `${vendor_name ?? vendor} ${device_name ?? device}`;
    const group = iommugroup < 0 ? t('no IOMMU') : t('IOMMU group {n}', { n: iommugroup });
    const slot = id.slice(0, -2);
    const several = id.endsWith('.0') && devices.some(other => other.id !== id && other.id.startsWith(slot));
    return [
      ...(several ? [{ value: slot, label: `${slot} ${name} (${t('all functions')})` }] : []),
      { value: id, label: `${id} ${name} (${group})` },
    ];
  });

/** Each device by its ID, wherever it is plugged in, and by its port. */
export function usbOptions(devices: UsbDevice[]): Option[] {
  const options = devices
    .filter(each => each.usbpath && each.class !== USB_HUB)
    .flatMap(({ vendid, prodid, usbpath = '', manufacturer, product }) => {
      const name = [manufacturer, product].filter(Boolean).join(' ');
      return [
        { value: `${vendid}:${prodid}`, label: `${vendid}:${prodid} ${name}` },
        { value: usbpath, label: `${t('Port {port}', { port: usbpath })} ${name}` },
      ];
    });
  return [...new Map(options.map(option => [option.value, option])).values()];
}
