import type { Refusals } from './table'

/** Refusals about people, their log-ins and phones, and lists of them. */
export const people: Refusals = {
  totp_not_begun: [
    '没有待确认的动态口令，请重新开始设置', 'No one-time code waits to be confirmed. Start its setup again',
  ],
  totp_set: ['已设置动态口令，要更换请先取消', 'A one-time code is set up already. Remove it first'],
  bad_login: ['登录名或动态口令过长', 'The user name or the code is too long'],
  session_unknown: ['这次登录已经结束', 'That session has ended already'],
  too_many_sessions: ['同时登录过多，请先在别处退出', 'Too many sessions are open. Log out elsewhere first'],
  invitation_over: ['邀请已失效，请索取新的二维码', 'The invitation has ended. Ask for a new QR code'],
  invitation_unknown: ['邀请无效，请索取新的二维码', 'There is no such invitation. Ask for a new QR code'],
  invitation_used_up: ['这个二维码的名额已用完，请索取新的', 'This QR code is used up. Ask for a new one'],
  bad_uses: ['一个邀请可登记 1–500 部手机', 'An invitation is for 1 to 500 phones'],
  bad_mobile: ['手机号须为 11 位数字', 'A mobile number has 11 digits'],
  kept_by_administrator: [
    '您的手机号由管理员在通讯录中登记，请联系管理员修改',
    'An administrator keeps your number in the address book. Ask them to change it',
  ],
  name_in_use: [
    '已有人用这个姓名。请填写通讯录中的手机号，或在姓名后加上村名',
    'This name is in use. Give the mobile that the address book has, or add your village to the name',
  ],
  'name_missing no_name': ['请填写姓名', 'Enter the name'],
  no_phone: ['只有已登记的手机能这样做', 'Only an enrolled phone can do that'],
  no_push: ['本站点没有开通推送', 'This site sends no push messages'],
  'bad_push_address bad_push_key': [
    '浏览器给出的推送订阅不能使用，请关闭推送后重新开启',
    'The browser’s push subscription is unusable. Turn push off and on again',
  ],
  push_host: [
    '本站点未允许此浏览器的推送服务，请运维在配置项 push.hosts 中添加',
    'This browser’s push service isn’t allowed here. Ask the operator to add it to push.hosts',
  ],
  not_in_book: ['通讯录中没有姓名和手机号都相符的人', 'The address book has nobody with this name and mobile'],
  phone_revoked: ['这部手机的登记已停用，请索取新的邀请', 'This phone’s enrolment has ended. Ask for a new invitation'],
  phone_unknown: ['这部手机没有在本站点登记', 'This phone isn’t enrolled here'],
  too_many_guesses: [
    '手机号填错次数过多，请向调度员索取个人二维码',
    'Too many wrong numbers for this name. Ask a dispatcher for a personal code',
  ],
  too_many_proofs: ['尝试次数过多，请联系调度员', 'Too many tries. Ask a dispatcher instead'],
  wrong_proof: ['短信验证码不对，或已过期', 'These aren’t the digits of the text, or they have expired'],
  self_named: [
    '调度员核实您的身份之前，您只能联系本组成员和值班室',
    'Until a dispatcher vouches for you, you reach only your groups, their members and the duty room',
  ],
  fix_unknown: ['此人还没有报告过位置', 'This person has reported no location yet'],
  realm_fixed: [
    '话机密码与现有的 SIP 域绑定，不能更改该域',
    'The extensions’ passwords are bound to the SIP realm, so it can’t change',
  ],
  import_not_ready: [
    '名单检查通过后才能导入，而且只能导入一次', 'A list is imported once, after it has passed its check',
  ],
  import_running: [
    '名单还在导入，请完成后再打印账号单', 'The list is still being imported. Print its sheets afterwards',
  ],
  'import_unknown list_gone': [
    '服务器上已没有这份名单，请重新选择文件', 'The server no longer has this list. Choose the file again',
  ],
  imports_busy: ['已有 3 份名单正在导入，请稍后再试', 'Three lists are being imported. Try again later'],
  list_of_other: [
    '这份名单是其他人选择的，只能由其本人导入', 'Somebody else has chosen this list, and only they can import it',
  ],
  sheets_wait: ['待打印的账号单过多，请先打印', 'Too many account sheets wait. Print them first'],
  several_groups: ['有几个通话组同名，请写号码', 'Several groups have this name. Write the number'],
  too_many_cells: ['这一行的单元格比表头多', 'The row has more cells than there are headings'],
  twice_in_sheets: ['与另一张工作表中的行重复', 'It repeats a row of another sheet'],
}
