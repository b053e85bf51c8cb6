config:
  package: tomcat10-common
  client: client.py
  command: /usr/share/tomcat10/bin/catalina.sh run
  files:
    webapps/ROOT/index.html: hello
    conf/server.xml: |
      <Server port="-1"><Service name="s">
        <Connector port="8080"/>
        <Engine name="e" defaultHost="localhost"><Host name="localhost"/></Engine>
      </Service></Server>
    conf/web.xml: |
      <web-app>
        <servlet>
          <servlet-name>files</servlet-name>
          <servlet-class>org.apache.catalina.servlets.DefaultServlet</servlet-class>
        </servlet>
        <servlet-mapping><servlet-name>files</servlet-name><url-pattern>/</url-pattern></servlet-mapping>
      </web-app>
    conf/catalina.properties: common.loader=${catalina.home}/lib/*.jar
  env:
    CATALINA_BASE: /data
    CATALINA_TMPDIR: /tmp
    PORT: 8080
    REQUEST: 'GET /index.html HTTP/1.0\r\n\r\n'
    REPLY: 200.*hello
