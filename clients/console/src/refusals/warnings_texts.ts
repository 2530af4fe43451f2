import type { Refusals } from './table'

/** Refusals of warnings and call lists, and of the gateways that spread them. */
export const warnings: Refusals = {
  bad_template: [
    '模板须指定国家标准的灾种代码（如 11B03）和颜色',
    'A template needs a national event code, such as 11B03, and a colour',
  ],
  title_missing: ['请填写标题', 'Enter a title'],
  bad_rule: [
    '叫应规则最多 16 条，时间在 24 小时以内，1–100 轮',
    'There are at most 16 rules for calls, with times up to 24 hours and 1 to 100 rounds',
  ],
  hazard_missing: ['请选择预警的灾种和颜色', 'Choose the warning’s hazard and colour'],
  bad_hazard: [
    '灾种无法识别。请写代码（如 11B03）、国家标准名称，或“其他：”加 20 字以内的名称',
    'The hazard is unknown. Write its code, such as 11B03, or its name in the national list',
  ],
  bad_colour: ['颜色须为红、橙、黄或蓝', 'The colour is red, orange, yellow or blue'],
  bad_division: ['行政区划代码无效', 'That is no code of a division'],
  bad_area: [
    '区域无效：多边形须闭合且至少三个顶点，圆的半径不超过 4 万公里',
    'The area is invalid: a polygon is closed and has three corners or more, and a radius is at most 40,000 km',
  ],
  bad_warning: [
    '预警的发布单位、编号、时间、类型或颜色缺失或无效',
    'The warning’s sender, identifier, time, kind or colour is missing or invalid',
  ],
  warning_empty: ['预警没有标题和正文', 'The warning has neither a title nor a text'],
  not_a_warning: [
    '只能更新或解除本站点发出的预警', 'Only a warning that this site distributes can be updated or lifted',
  ],
  'notice_unknown warning_unknown': ['没有这条预警或叫应', 'There is no such warning or call list'],
  publication_under_way: ['发布还没有记录完成，请稍候', 'The publication isn’t recorded yet. Wait a moment'],
  audience_too_large: [
    '对象过多：最多点选 2000 人、64 个通话组或职务', 'Too many are named: at most 2000 people, and 64 groups or duties',
  ],
  too_many_recipients: ['一次处理的接收人过多，请分批', 'Too many recipients at once. Take them in parts'],
  bad_cause: ['不能以这个原因结束预警或叫应', 'A warning or call list can’t be ended for that cause'],
  'bad_claims too_many_findings': [
    '一次最多处理 100 条短信、呼叫或核实结果', 'At most 100 texts, calls or findings are handled at once',
  ],
  bad_evidence: [
    '回报的人数不合理，或一次超过 200 人', 'The reported figures are impossible, or more than 200 people come at once',
  ],
  bad_notice: [
    '预警或叫应的内容不完整，或超出上限（叫应最多 2000 人，备注最多 48 条）',
    'The warning or call list is incomplete or too large (2000 people to call, and 48 notes)',
  ],
  'bad_outlet bad_recipient': ['发送记录缺少接收人、通道或结果', 'The attempt lacks its recipient, outlet or outcome'],
  claimed: ['这条预警已结束，或正由其他节点发送', 'The warning has ended, or another node sends it'],
  reach_test_over: ['这次测试已结束', 'This test has ended'],
  text_not_sent: ['设备没能及时发出', 'The device didn’t get to the text in time'],
  text_uncertain: ['不确定是否已发出，请向对方核实', 'The text may or may not have left. Ask its recipient'],
  text_refused: ['对接的系统拒收这条文字', 'The connected system refuses the text'],
  'sms_expired beidou_expired': ['排队太久，已过期，没有发出', 'It expired while it waited, and wasn’t sent'],
  'sms_impossible dmr_text': ['这些内容不能作为短信发送', 'This can’t go as a short message'],
  'sms_queue_full beidou_queue_full dmr_queue_full link_full post_full': [
    '待发的内容已排满，请稍后再发，或改用其他方式', 'Too much waits to be sent. Try later, or use another way',
  ],
  'sms_stopped beidou_stopped dmr_stopped': ['网关正在停止，没有发出', 'The gateway is stopping, so it wasn’t sent'],
  'sms_taken_back beidou_taken_back': ['发送人已撤回', 'Its sender took it back'],
  sms_rate: [
    '短信网关已到每秒发送上限，请稍后再试', 'The SMS gateway is at its limit for each second. Try again shortly',
  ],
  sms_answer_missing: [
    '短信网关没有设置如何判断发送成功，请运维补上配置项 answer',
    'The SMS gateway isn’t told how the operator confirms a text. Its setting “answer” is missing',
  ],
  bad_callback: ['回调的内容既不是送达报告，也不是回复', 'The callback is neither a delivery report nor a reply'],
  no_callback: ['这个网关没有开通回调', 'This gateway takes no callbacks'],
  too_many_items: ['一次回调最多 1000 条', 'A callback has at most 1000 items'],
  too_many_entries: [
    '预警源的条目过多，只读取最新的 5000 条', 'The feed has too many entries. Only the newest 5000 are read',
  ],
  wrong_token: ['令牌缺失或不对', 'The token is missing or wrong'],
  answer_too_large: ['对方系统的答复过大，没有读完', 'The other system’s answer is too large to read'],
  bad_link: ['地址不是有效的网址', 'The address isn’t a URL'],
  host_not_configured: [
    '这个网址不在配置允许的范围内，或不是 https', 'This address isn’t among the configured hosts, or isn’t https',
  ],
  beidou_forbidden: ['这张北斗卡不能发往该地址', 'The Beidou card may not send to this destination'],
  beidou_number: ['这不是有效的北斗卡号', 'That isn’t the number of a Beidou card'],
  beidou_too_large: [
    '内容超过这张北斗卡的报文长度，请缩短', 'It is longer than this Beidou card’s messages. Shorten it',
  ],
  dmr_no_route: ['这个通话组没有对应的电台时隙', 'This group has no radios on that slot'],
  dmr_slot_busy: ['时隙被占用，或中转台不在线', 'The slot wasn’t free, or the repeater is away'],
  'bad_digest bad_packet': ['应急广播数据包已损坏或不完整', 'The broadcast packet is damaged or incomplete'],
  bad_resource: [
    '应急广播资源编码须为 23 位数字，首位为 1–6', 'A broadcast resource’s ID has 23 digits, and begins with 1 to 6',
  ],
  bad_result: [
    '应急广播平台的反馈缺少状态，或不对应本站点的消息',
    'The broadcast platform’s result has no state, or is for none of our messages',
  ],
  'bad_signature not_signed': [
    '应急广播数据包没有签名，或签名不符', 'The broadcast packet has no signature, or a wrong one',
  ],
  bad_sound: [
    '音频须为 MP3，且只能用于只有一段文字的预警', 'The sound must be MP3, and fits only a warning with a single text',
  ],
  no_divisions: ['应急广播需要整个区域的行政区划代码', 'A broadcast needs division codes for the whole area'],
  no_end: ['应急广播需要晚于开始时间的结束时间', 'A broadcast needs an end after its start'],
  no_hazard: ['应急广播需要国家标准的灾种代码', 'A broadcast needs a national event code'],
  'no_message_id nothing_sent': [
    '本站点没有可停止的播出记录，如仍在播出请联系平台停播',
    'This site knows no broadcast to stop. If one still plays, ask the platform to stop it',
  ],
  no_platform_key: [
    '没有配置应急广播平台的公钥，不能接收其数据包',
    'The broadcast platform’s key isn’t configured, so its packets aren’t taken',
  ],
  not_a_cancellation: ['这条预警不是解除，不能用来停播', 'This warning is no lifting, so it can’t stop a broadcast'],
  packet_too_large: [
    '应急广播数据包过大，或超过 32 个文件或 32 段文字',
    'The broadcast packet is too large, or has more than 32 files or texts',
  ],
  type_not_taken: ['只接收应急广播平台的播发结果', 'Only results are taken from the broadcast platform'],
  unknown_sender: ['数据包不是来自已配置的应急广播平台', 'The packet isn’t from the configured broadcast platform'],
  warning_not_public: ['这条预警不是公开的，不能广播', 'This warning isn’t public, so it must not be broadcast'],
}
