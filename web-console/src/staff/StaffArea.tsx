import { StaffFrame } from '../frame/StaffFrame';
import { BillingHoldBanner } from './BillingHoldBanner';

export function StaffArea() {
  return <StaffFrame banner={<BillingHoldBanner />} />;
}
